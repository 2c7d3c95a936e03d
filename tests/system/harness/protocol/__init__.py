"""Kafka's protocol and files, without a client library."""
