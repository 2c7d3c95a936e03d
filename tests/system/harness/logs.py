"""Logs of client libraries."""
import logging


def quiet_log():
    """librdkafka reports every refused connection; while the broker is down there are many."""
    log = logging.getLogger("interop.kill9")
    log.addHandler(logging.NullHandler())
    log.propagate = False
    return log
