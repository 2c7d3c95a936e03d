import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** The shop of shop_confluent.py, with Apache Kafka's Java client. */
public class Shop {
    static final String SERVERS = System.getenv("KAFKA_BOOTSTRAP_SERVERS");

    static void sell() throws InterruptedException {
        Map<String, Object> settings = Map.of("bootstrap.servers", SERVERS);
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            for (int number = 0; number < Integer.parseInt(System.getenv("ORDERS")); number++) {
                String order = ProcessHandle.current().pid() + "-" + number;
                producer.send(new ProducerRecord<>("orders", order, order));
                Thread.sleep(Long.parseLong(System.getenv("GAP_MS")));
            }
        }
    }

    static void bill() {
        Map<String, Object> settings =
            Map.of("bootstrap.servers", SERVERS, "group.id", "billing", "auto.offset.reset", "earliest");
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of("orders"));
            while (true) {
                consumer.poll(Duration.ofSeconds(1)).forEach(record -> System.out.println("billed " + record.value()));
            }
        }
    }

    public static void main(String[] arguments) throws InterruptedException {
        if (arguments[0].equals("sell")) {
            sell();
        } else {
            bill();
        }
    }
}
