"""Clients that keep a cluster busy, and the checks of what they wrote and read."""
