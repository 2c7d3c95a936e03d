"""A cluster whose costs are measured."""

from harness.cluster import Cluster, kafka_command


class Nodes(Cluster):
    def kafka_server(self):
        """With the heap and collector of Kafka's start script, not the flags for short tests."""
        command = kafka_command("kafka.Kafka")
        return [
            "java",
            "-Xms1G",
            "-Xmx1G",
            "-XX:+UseG1GC",
            *(word for word in command[1:] if not word.startswith("-X")),
        ]

    def cpu_seconds(self):
        return sum(node.cpu_seconds() for node in self.nodes)

    def memory_mib(self):
        return max(node.memory_kib("VmHWM") for node in self.nodes) // 1024
