"""A Java program that reads lines and prints lines."""
import re
import subprocess
import threading

from harness.zookeeper import jars

SECONDS = 90


class Dialog:
    def __init__(self, *arguments):
        command = jars.java("zookeeper", "-Dorg.slf4j.simpleLogger.defaultLogLevel=off", *arguments)
        self.process = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                                        stderr=subprocess.STDOUT, text=True)

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.process.kill()
        self.process.wait()

    def send(self, line):
        print(line, file=self.process.stdin, flush=True)

    def read_until(self, pattern):
        """What it prints up to the line that matches, and that line."""
        timer = threading.Timer(SECONDS, self.process.kill)
        timer.start()
        lines = []
        try:
            while not lines or not re.search(pattern, lines[-1]):
                lines.append(self.process.stdout.readline())
                assert lines[-1], f"no line has '{pattern}':\n{''.join(lines)[-4000:]}"
        finally:
            timer.cancel()
        return "".join(lines)
