import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;

/** Sells twenty orders. With acks=1, or without idempotence, TillTest fails. */
public class Till {
    public static void main(String[] arguments) throws Exception {
        Map<String, Object> settings = Map.of("bootstrap.servers", "localhost:9092", "acks", "all");
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            for (int number = 1; number <= 20; number++) {
                producer.send(new ProducerRecord<>("orders", "order " + number)).get();
                Thread.sleep(100);
            }
        }
    }
}
