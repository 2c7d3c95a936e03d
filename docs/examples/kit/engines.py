"""Starts programs for Kafka Streams and Flink. Their frames are in the folder jvm."""
from pathlib import Path

from kit import java

KIT = Path(__file__).parent


class Program:
    """A compiled Java file, whose arguments are the bootstrap servers and names of topics."""

    def __init__(self, engine, frame, source, heap):
        jars = java.libraries(engine, KIT / "maven" / f"{engine}.xml")
        self._classpath = java.classpath(jars, source, KIT / "jvm" / frame, KIT / "jvm/Login.java")
        self._engine, self._main_class, self._heap = engine, source.stem, heap

    def start(self, example, name, topics, properties):
        """`properties` become system properties. The state is in the folder `name` of the run."""
        folder = example.folder / name
        folder.mkdir()
        if example.secure:  # a file, because every user of the machine can read a command line
            properties = {**properties, "client.settings": example.secure.file_of(self._engine)}
        options = [f"-D{key}={value}" for key, value in {"java.io.tmpdir": folder, **properties}.items()]
        return example.start(name, java.command(self._classpath, self._main_class, example.servers,
                                                *topics, heap=self._heap, options=options))


def streams(source):
    return Program("streams", "StreamsApp.java", source, "256m")


def flink(source):
    return Program("flink", "FlinkJob.java", source, "768m")


def tasks(instance):
    """The tasks that an instance of Kafka Streams runs; empty until it has started."""
    lines = [line for line in instance.output().splitlines() if line.startswith("tasks:")]
    return lines[-1].split()[1:] if lines else []
