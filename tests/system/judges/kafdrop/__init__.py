"""The judge of the web UI Kafdrop; start.sh starts the jar of a release."""
