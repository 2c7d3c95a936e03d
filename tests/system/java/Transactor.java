import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * A transactional producer and a consumer with read_committed, with the arguments that
 * transactions/test_transactions.py describes.
 */
public final class Transactor {
    private Transactor() {}

    public static void main(String[] args) {
        String topic = args[1];
        var partitions = List.of(new TopicPartition(topic, 0), new TopicPartition(topic, 1));
        var consumer = new KafkaConsumer<>(
                Map.<String, Object>of("bootstrap.servers", args[0], "group.id", args[2],
                        "enable.auto.commit", false, "isolation.level", "read_committed"),
                new StringDeserializer(), new StringDeserializer());
        var producer = new KafkaProducer<>(
                Map.<String, Object>of("bootstrap.servers", args[0], "transactional.id", args[2]),
                new StringSerializer(), new StringSerializer());
        producer.initTransactions();
        for (String step : Arrays.copyOfRange(args, 3, args.length)) {
            String value = step.split(":")[1];
            producer.beginTransaction();
            for (TopicPartition partition : partitions) {
                producer.send(new ProducerRecord<>(topic, partition.partition(), "java", value));
            }
            producer.flush();
            producer.sendOffsetsToTransaction(
                    Map.of(partitions.get(0), new OffsetAndMetadata(Long.parseLong(value))),
                    consumer.groupMetadata());
            if (step.startsWith("commit")) {
                producer.commitTransaction();
            } else {
                producer.abortTransaction();
            }
        }
        consumer.assign(partitions);
        consumer.seekToBeginning(partitions);
        while (true) {
            for (var record : consumer.poll(Duration.ofSeconds(1))) {
                System.out.println(record.partition() + " " + record.value());
            }
        }
    }
}
