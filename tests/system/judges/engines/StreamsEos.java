import java.time.Duration;
import java.util.*;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.*;
import org.apache.kafka.streams.*;
import org.apache.kafka.streams.kstream.*;
import org.apache.kafka.streams.state.Stores;

/**
 * Running totals by key, exactly once. Every committed output must be the next running total of
 * its key: a lost input, a doubled one and a lost state all show. StreamsEos load|worker|check
 * BOOTSTRAP ID N [STATE]; more client settings: CLIENT, lines a=b
 */
public class StreamsEos {
    static final int KEYS = 97, PARTS = 4;
    static String key(int i) {
        return "k" + i % KEYS;
    }

    static Properties settings(String bootstrap) {
        Properties p = new Properties();
        p.put("bootstrap.servers", bootstrap);
        for (String s : System.getenv().getOrDefault("CLIENT", "").split("\n"))
            if (s.contains("="))
                p.put(s.substring(0, s.indexOf('=')), s.substring(s.indexOf('=') + 1));
        return p;
    }

    public static void main(String[] a) throws Exception {
        String id = a[2], in = "sin-" + id, out = "sout-" + id;
        int n = Integer.parseInt(a[3]);
        Properties p = settings(a[1]);
        switch (a[0]) {
            case "load" -> load(p, in, out, n);
            case "worker" -> worker(p, in, out, id, a[4]);
            default -> System.exit(check(p, out, n) ? 0 : 1);
        }
    }

    static void load(Properties p, String in, String out, int n) throws Exception {
        try (Admin admin = Admin.create(p)) {
            admin
                .createTopics(List.of(
                    new NewTopic(in, PARTS, (short) -1), new NewTopic(out, PARTS, (short) -1)))
                .all()
                .get();
        }
        p.put("enable.idempotence", "true");
        try (var producer = new KafkaProducer<>(p, new StringSerializer(), new LongSerializer())) {
            for (int i = 0; i < n; i++) producer.send(new ProducerRecord<>(in, key(i), (long) i));
        }
    }

    static void worker(Properties p, String in, String out, String id, String state) {
        p.put("application.id", "totals-" + id);
        p.put("state.dir", state);
        p.put("processing.guarantee", "exactly_once_v2");
        p.put("commit.interval.ms", "200");
        p.put("replication.factor", "-1");
        p.put("statestore.cache.max.bytes", "0");
        p.put("consumer.max.poll.records", "50");
        p.put("consumer.auto.offset.reset", "earliest");
        p.put("consumer.session.timeout.ms", "6000");
        StreamsBuilder b = new StreamsBuilder();
        b.stream(in, Consumed.with(Serdes.String(), Serdes.Long()))
            .peek((k, v) -> {
                if (v % 20 == 0)
                    pause();
            })
            .groupByKey(Grouped.with(Serdes.String(), Serdes.Long()))
            .reduce(Long::sum,
                Materialized.<String, Long>as(Stores.persistentKeyValueStore("totals"))
                    .withKeySerde(Serdes.String())
                    .withValueSerde(Serdes.Long()))
            .toStream()
            .to(out, Produced.with(Serdes.String(), Serdes.Long()));
        KafkaStreams s = new KafkaStreams(b.build(), p);
        s.setUncaughtExceptionHandler(e -> {
            System.err.println("replaced a thread after: " + e);
            return org.apache.kafka.streams.errors.StreamsUncaughtExceptionHandler
                .StreamThreadExceptionResponse.REPLACE_THREAD;
        });
        Runtime.getRuntime().addShutdownHook(new Thread(s::close));
        s.start();
    }

    static void pause() {
        try {
            Thread.sleep(5);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    static boolean check(Properties p, String out, int n) {
        p.put("isolation.level", "read_committed");
        p.put("auto.offset.reset", "earliest");
        long[] next = new long[KEYS], total = new long[KEYS];
        int seen = 0, wrong = 0;
        for (int k = 0; k < KEYS; k++) next[k] = k;
        List<TopicPartition> parts = new ArrayList<>();
        for (int i = 0; i < PARTS; i++) parts.add(new TopicPartition(out, i));
        long quiet = System.currentTimeMillis() + 60000;
        try (var c = new KafkaConsumer<>(p, new StringDeserializer(), new LongDeserializer())) {
            c.assign(parts);
            while (System.currentTimeMillis() < quiet) {
                var got = c.poll(Duration.ofMillis(200));
                for (var r : got) {
                    int k = Integer.parseInt(r.key().substring(1));
                    total[k] += next[k];
                    next[k] += KEYS;
                    if (++seen == n / 4)
                        System.out.println("quarter");
                    if (r.value() != total[k]) {
                        wrong++;
                        total[k] = r.value();
                    }
                }
                if (!got.isEmpty())
                    quiet = System.currentTimeMillis() + (seen >= n ? 2000 : 60000);
            }
        }
        System.out.printf("{\"test\":\"streams-eos\",\"inputs\":%d,\"committed_outputs\":%d,"
                          + "\"wrong_totals\":%d,\"pass\":%b}%n",
            n, seen, wrong, seen == n && wrong == 0);
        return seen == n && wrong == 0;
    }
}
