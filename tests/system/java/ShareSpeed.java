import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Measures a share group. Arguments: SERVERS TOPIC GROUP SECONDS, and then one of:
 *
 * <pre>
 * throughput WORKERS RECORDS   reads a topic with so many records; prints ACCEPTED NANOSECONDS
 * release                      prints the nanoseconds from each release to the next delivery
 * </pre>
 */
public final class ShareSpeed {
    private static final Duration POLL = Duration.ofMillis(100);
    private static final AtomicLong ACCEPTED = new AtomicLong();
    private static volatile long releasedAt;

    private interface Work {
        void run() throws InterruptedException;
    }

    private ShareSpeed() {}

    public static void main(String[] args) throws InterruptedException {
        long nanoseconds = Duration.ofSeconds(Long.parseLong(args[3])).toNanos();
        if (args[4].equals("throughput")) {
            measureThroughput(args, nanoseconds);
        } else {
            measureRelease(args, nanoseconds);
        }
        Runtime.getRuntime().halt(0);
    }

    private static void start(int count, Work work) {
        for (int i = 0; i < count; i++) {
            new Thread(() -> {
                try {
                    work.run();
                } catch (InterruptedException | RuntimeException failure) {
                    failure.printStackTrace();
                    Runtime.getRuntime().halt(1);
                }
            }).start();
        }
    }

    /** The time starts when every worker has partitions. */
    private static void measureThroughput(String[] args, long nanoseconds)
            throws InterruptedException {
        int workers = Integer.parseInt(args[5]);
        long records = Long.parseLong(args[6]);
        CountDownLatch started = new CountDownLatch(1);
        start(workers, () -> accept(args, started));
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", args[0]))) {
            while (ACCEPTED.get() == 0 || assignedCount(admin, args[2]) < workers) {
                Thread.sleep(200);
            }
        }
        long before = ACCEPTED.get();
        long began = System.nanoTime();
        started.countDown();
        while (System.nanoTime() - began < nanoseconds && ACCEPTED.get() < records) {
            Thread.sleep(2);
        }
        System.out.println((ACCEPTED.get() - before) + " " + (System.nanoTime() - began));
    }

    private static long assignedCount(Admin admin, String group) {
        return admin.describeShareGroups(List.of(group)).all().toCompletionStage()
                .toCompletableFuture().join().get(group).members().stream()
                .filter(member -> !member.assignment().topicPartitions().isEmpty()).count();
    }

    private static void accept(String[] args, CountDownLatch started) throws InterruptedException {
        var consumer = ShareClient.open(args, Map.of());
        consumer.setAcknowledgementCommitCallback((offsets, error) -> {
            if (error == null) {
                offsets.values().forEach(some -> ACCEPTED.addAndGet(some.size()));
            }
        });
        while (true) {
            if (!consumer.poll(POLL).isEmpty()) {
                started.await(1, TimeUnit.SECONDS); // saves records for the measurement
            }
        }
    }

    /** Two workers, and one record at a time. */
    private static void measureRelease(String[] args, long nanoseconds)
            throws InterruptedException {
        var text = new StringSerializer();
        var producer = new KafkaProducer<>(Map.of("bootstrap.servers", args[0]), text, text);
        Runnable produce = () -> producer.send(new ProducerRecord<>(args[1], "job"));
        CountDownLatch joined = new CountDownLatch(2);
        start(2, () -> release(args, produce, joined));
        produce.run();
        joined.await();
        Thread.sleep(nanoseconds / 1_000_000);
    }

    private static void release(String[] args, Runnable produce, CountDownLatch joined)
            throws InterruptedException {
        var consumer = ShareClient.open(args, Map.of("share.acknowledgement.mode", "explicit"));
        boolean hasJoined = false;
        while (true) {
            for (var record : consumer.poll(POLL)) {
                int count = record.deliveryCount().orElseThrow();
                if (count > 1 && joined.getCount() == 0) {
                    System.out.println(System.nanoTime() - releasedAt);
                }
                if (!hasJoined) {
                    hasJoined = true;
                    joined.countDown();
                }
                Thread.sleep(10); // the other worker's fetch arrives at the broker meanwhile
                boolean isLast = count >= 4;
                consumer.acknowledge(record,
                        isLast ? AcknowledgeType.ACCEPT : AcknowledgeType.RELEASE);
                releasedAt = System.nanoTime();
                consumer.commitSync();
                if (isLast) {
                    produce.run();
                }
            }
        }
    }
}
