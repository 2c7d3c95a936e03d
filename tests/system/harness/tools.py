"""Kafka's own command line tools, unmodified, called by their classes (java/KafkaTools.java)."""
import subprocess
import threading

from harness import place

CLASSES = {
    "topics": "org.apache.kafka.tools.TopicCommand",
    "features": "org.apache.kafka.tools.FeatureCommand",
    "quorum": "org.apache.kafka.tools.MetadataQuorumCommand",
    "storage": "kafka.tools.StorageTool",
    "dump": "org.apache.kafka.tools.DumpLogSegments",
    "cluster": "org.apache.kafka.tools.ClusterTool",
    "reassign-partitions": "org.apache.kafka.tools.reassign.ReassignPartitionsCommand",
    "leader-election": "org.apache.kafka.tools.LeaderElectionCommand",
    "replica-verification": "org.apache.kafka.tools.ReplicaVerificationTool",
    "get-offsets": "org.apache.kafka.tools.GetOffsetShell",
    "verifiable-producer": "org.apache.kafka.tools.VerifiableProducer",
    "producer-perf-test": "org.apache.kafka.tools.ProducerPerformance",
    "e2e-latency": "org.apache.kafka.tools.EndToEndLatency",
    "consumer-groups": "org.apache.kafka.tools.consumer.group.ConsumerGroupCommand",
    "groups": "org.apache.kafka.tools.GroupsCommand",
    "share-groups": "org.apache.kafka.tools.consumer.group.ShareGroupCommand",
    "streams-groups": "org.apache.kafka.tools.streams.StreamsGroupCommand",
    "console-share-consumer": "org.apache.kafka.tools.consumer.ConsoleShareConsumer",
    "verifiable-share-consumer": "org.apache.kafka.tools.VerifiableShareConsumer",
    "console-consumer": "org.apache.kafka.tools.consumer.ConsoleConsumer",
    "verifiable-consumer": "org.apache.kafka.tools.VerifiableConsumer",
    "consumer-perf-test": "org.apache.kafka.tools.ConsumerPerformance",
    "configs": "kafka.admin.ConfigCommand",
    "acls": "org.apache.kafka.tools.AclCommand",
    "delete-records": "org.apache.kafka.tools.DeleteRecordsCommand",
    "transactions": "org.apache.kafka.tools.TransactionsCommand",
    "copier": "org.apache.kafka.tools.TransactionalMessageCopier",
    "log-dirs": "org.apache.kafka.tools.LogDirsCommand",
    "nodes": "KafkaNodes",
}
SECONDS = 90


class Tools:
    """One Java process that runs them one after the other."""

    def __init__(self, java=place.java_command, stderr=None):
        self.process = subprocess.Popen(java("KafkaTools"), stdin=subprocess.PIPE,
                                        stdout=subprocess.PIPE, stderr=stderr)

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.process.kill()
        self.process.wait()

    def call(self, tool, *arguments):
        """(exit status, what it printed). Failure when it does not end in time."""
        words = [str(word) for word in (CLASSES[tool], *arguments)]
        timer = threading.Timer(SECONDS, self.process.kill)
        timer.start()
        try:
            self.process.stdin.write(("\t".join(words) + "\n").encode())
            self.process.stdin.flush()
            head = self.process.stdout.readline().split()
            assert len(head) == 2, (
                f"kafka-{tool} {' '.join(words[1:])} did not end within "
                f"{SECONDS} s")
            text = self.process.stdout.read(int(head[1]))
        except BrokenPipeError as gone:
            raise AssertionError(f"the program of Kafka's tools ended at kafka-{tool}") from gone
        finally:
            timer.cancel()
        return int(head[0]), text.decode("utf-8", errors="replace")

    def run(self, tool, *arguments):
        """What it printed; Failure unless it exited with 0."""
        status, text = self.call(tool, *arguments)
        assert status == 0, (
            f"kafka-{tool} {' '.join(map(str, arguments))} ended with "
            f"status {status}:\n{text[-2500:]}")
        return text

    def refused(self, tool, words, *arguments):
        """It must exit with an error and print `words`."""
        status, text = self.call(tool, *arguments)
        assert status != 0 and words in text, (
            f"kafka-{tool} {' '.join(map(str, arguments))} ended with status {status}, "
            f"'{words}' was expected in what it said:\n{text[-2500:]}")
        return text
