package shop;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.core.KafkaTemplate;

/** The shop of shop_confluent.py, with Spring Boot and Spring Kafka. */
@SpringBootApplication
public class SpringShop {
    @KafkaListener(topics = "orders", groupId = "billing", autoStartup = "${bills}")
    void bill(String order) {
        System.out.println("billed " + order);
    }

    @SuppressWarnings("unchecked")
    public static void main(String[] arguments) throws InterruptedException {
        boolean bills = arguments[0].equals("bill");
        var context = SpringApplication.run(SpringShop.class, "--bills=" + bills, "--logging.level.root=warn",
            "--spring.kafka.bootstrap-servers=${KAFKA_BOOTSTRAP_SERVERS}",
            "--spring.kafka.consumer.auto-offset-reset=earliest");
        if (bills) return;
        KafkaTemplate<String, String> template = context.getBean(KafkaTemplate.class);
        for (int number = 0; number < Integer.parseInt(System.getenv("ORDERS")); number++) {
            template.send("orders", ProcessHandle.current().pid() + "-" + number);
            Thread.sleep(Long.parseLong(System.getenv("GAP_MS")));
        }
        context.close();
    }
}
