import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

/**
 * Unreliable members of a share group, one per thread, until standard input ends. Arguments:
 * SERVERS TOPIC GROUP WORKERS SEED STALL_MS. They always release a record whose value is `poison`,
 * and one in ten of the others. The first delivery of `slow` stalls its worker. Output, with times
 * in nanoseconds of the system's monotonic clock:
 *
 * <pre>
 * delivered PARTITION OFFSET COUNT EARLIEST LATEST   it arrived between these times
 * accepting PARTITION OFFSET                         before the request
 * accepted PARTITION OFFSET TIME                     after a response without an error
 * error TEXT
 * </pre>
 */
public final class ShareWorkers {
    private final KafkaShareConsumer<String, String> consumer;
    private final Random chance;
    private final long stallMs;
    // The client buffers records. Its buffer was empty at this time.
    private long emptyAt = System.nanoTime();

    private ShareWorkers(String[] args, long seed) {
        consumer = ShareClient.open(args,
                Map.of("share.acknowledgement.mode", "explicit", "max.poll.records", 10));
        chance = new Random(seed);
        stallMs = Long.parseLong(args[5]);
    }

    public static void main(String[] args) throws IOException {
        Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> {
            failure.printStackTrace();
            Runtime.getRuntime().halt(1);
        });
        Random seeds = new Random(Long.parseLong(args[4]));
        for (int i = 0; i < Integer.parseInt(args[3]); i++) {
            new Thread(new ShareWorkers(args, seeds.nextLong())::work).start();
        }
        System.in.readAllBytes();
        Runtime.getRuntime().halt(0);
    }

    private void work() {
        while (true) {
            try {
                long began = System.nanoTime();
                var records = consumer.poll(Duration.ofMillis(200));
                if (records.isEmpty()) {
                    emptyAt = began;
                } else {
                    process(records);
                }
            } catch (KafkaException failure) {
                System.out.println("error poll: " + Commands.oneLine(failure));
            } catch (InterruptedException interrupted) {
                return;
            }
        }
    }

    private void process(ConsumerRecords<String, String> records) throws InterruptedException {
        long now = System.nanoTime();
        records.forEach(one -> System.out.println("delivered " + position(one) + " "
                + one.deliveryCount().orElseThrow() + " " + emptyAt + " " + now));
        Map<TopicPartition, List<String>> accepted = new HashMap<>();
        for (var one : records) {
            boolean isSlow = one.value().equals("slow") && one.deliveryCount().orElseThrow() == 1;
            Thread.sleep(isSlow ? stallMs : chance.nextInt(20));
            if (one.value().equals("poison") || chance.nextInt(10) == 0) {
                consumer.acknowledge(one, AcknowledgeType.RELEASE);
                continue;
            }
            System.out.println("accepting " + position(one));
            consumer.acknowledge(one, AcknowledgeType.ACCEPT);
            accepted.computeIfAbsent(new TopicPartition(one.topic(), one.partition()),
                    key -> new ArrayList<>()).add(position(one));
        }
        consumer.commitSync(Duration.ofSeconds(10)).forEach((key, error) -> {
            if (error.isPresent()) {
                System.out.println("error commit: " + error.get().getClass().getSimpleName());
                return;
            }
            accepted.getOrDefault(key.topicPartition(), List.of()).forEach(position ->
                    System.out.println("accepted " + position + " " + System.nanoTime()));
        });
    }

    private static String position(ConsumerRecord<String, String> record) {
        return record.partition() + " " + record.offset();
    }
}
