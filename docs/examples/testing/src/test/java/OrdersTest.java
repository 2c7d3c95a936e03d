import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class OrdersTest {
    private Process broker;
    private String servers;

    @BeforeEach
    void startBroker() throws Exception {
        broker = new ProcessBuilder("glasslog", "broker", "--temporary")
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        servers = broker.inputReader().readLine();
        assertNotNull(servers, "the broker did not start");
    }

    @AfterEach
    void stopBroker() throws Exception {
        broker.destroy();
        broker.waitFor();
    }

    @Test
    void billingReceivesAnOrder() throws Exception {
        try (var producer = new KafkaProducer<>(Map.of("bootstrap.servers", servers),
                new StringSerializer(), new StringSerializer())) {
            producer.send(new ProducerRecord<>("orders", "notebook")).get();
        }

        try (var consumer = new KafkaConsumer<>(Map.of("bootstrap.servers", servers,
                "group.id", "billing", "auto.offset.reset", "earliest"),
                new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of("orders"));
            var records = consumer.poll(Duration.ofSeconds(30));
            assertEquals("notebook", records.iterator().next().value());
        }
    }
}
