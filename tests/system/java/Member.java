import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Scanner;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.CooperativeStickyAssignor;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.RoundRobinAssignor;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.security.scram.ScramLoginModule;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** A member of a consumer group. harness/loads/members.py describes its input and output. */
public final class Member implements ConsumerRebalanceListener {
    public static void main(String[] args) {
        Thread producing = new Thread(() -> produceInput(args[0], args[1]));
        producing.setDaemon(true);
        producing.start();
        var text = new StringDeserializer();
        try (var consumer = new KafkaConsumer<>(config(args[0], args[2], args[3]), text, text)) {
            consumer.subscribe(List.of(args[1]), new Member());
            while (producing.isAlive()) {
                process(consumer);
            }
        }
    }

    @Override
    public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
        partitions.forEach(one -> System.out.println("assigned " + one.partition()));
    }

    @Override
    public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
        partitions.forEach(one -> System.out.println("revoked " + one.partition()));
    }

    private static Map<String, Object> connection(String servers) {
        Map<String, Object> config = new HashMap<>(Map.of("bootstrap.servers", servers));
        if (System.getenv("SASL_MECHANISM") != null) {
            config.put("security.protocol", "SASL_PLAINTEXT");
            config.put("sasl.mechanism", System.getenv("SASL_MECHANISM"));
            config.put("sasl.jaas.config", String.format(
                    "%s required username=\"%s\" password=\"%s\";",
                    ScramLoginModule.class.getName(),
                    System.getenv("SASL_USERNAME"), System.getenv("SASL_PASSWORD")));
        }
        return config;
    }

    private static Map<String, Object> config(String servers, String group, String mode) {
        Map<String, Object> config = connection(servers);
        config.putAll(Map.of(
                "group.id", group, "auto.offset.reset", "earliest", "enable.auto.commit", false));
        if (mode.equals("consumer")) {
            config.put("group.protocol", "consumer");
            return config;
        }
        config.put("partition.assignment.strategy", List.of(
                mode.equals("eager") ? RoundRobinAssignor.class : CooperativeStickyAssignor.class));
        config.put("session.timeout.ms", 6000);
        config.put("heartbeat.interval.ms", 500);
        return config;
    }

    private static void process(KafkaConsumer<String, String> consumer) {
        var records = consumer.poll(Duration.ofMillis(200));
        if (records.isEmpty()) {
            return;
        }
        records.forEach(one -> System.out.println(
                "record " + one.partition() + " " + one.offset() + " " + one.value()));
        try {
            consumer.commitSync(records.nextOffsets());
            records.nextOffsets().forEach((key, next) -> System.out.println(
                    "committed " + key.partition() + " " + next.offset()));
        } catch (ApiException | CommitFailedException problem) {
            System.err.println(problem);
        }
    }

    private static void produceInput(String servers, String topic) {
        var text = new StringSerializer();
        try (var producer = new KafkaProducer<>(connection(servers), text, text)) {
            for (Scanner input = new Scanner(System.in); input.hasNext(); ) {
                int partition = input.nextInt();
                String value = input.next();
                try {
                    var sent = producer.send(new ProducerRecord<>(topic, partition, null, value));
                    long offset = sent.get().offset();
                    System.out.println("acked " + partition + " " + offset + " " + value);
                } catch (ExecutionException | InterruptedException problem) {
                    System.out.println("failed " + problem);
                }
            }
        }
    }
}
