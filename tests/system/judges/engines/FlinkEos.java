import java.time.Duration;
import java.util.*;
import java.util.concurrent.atomic.*;
import org.apache.flink.api.common.eventtime.WatermarkStrategy;
import org.apache.flink.api.common.functions.RichMapFunction;
import org.apache.flink.api.common.serialization.SimpleStringSchema;
import org.apache.flink.configuration.*;
import org.apache.flink.connector.base.DeliveryGuarantee;
import org.apache.flink.connector.kafka.sink.*;
import org.apache.flink.connector.kafka.source.KafkaSource;
import org.apache.flink.connector.kafka.source.enumerator.initializer.OffsetsInitializer;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.TopicPartition;

/**
 * Exactly-once through a real Flink job on a local MiniCluster:
 *  in(4 partitions, N numbered records) -> map that throws once per restart budget
 *  -> KafkaSink(EXACTLY_ONCE) -> out; then read out with read_committed and check
 *  that every number is present exactly once.
 *  FlinkEos BOOTSTRAP [N=20000] [failures=3]; more client settings: CLIENT, lines a=b
 */
public class FlinkEos {
    static final AtomicInteger failuresLeft = new AtomicInteger();
    static final AtomicLong seen = new AtomicLong();
    public static void main(String[] a) throws Exception {
        String bs = a[0];
        int n = a.length > 1 ? Integer.parseInt(a[1]) : 20000;
        failuresLeft.set(a.length > 2 ? Integer.parseInt(a[2]) : 3);
        String id = Long.toHexString(System.nanoTime()), in = "flink-in-" + id,
               out = "flink-out-" + id;
        Properties p = new Properties();
        p.put("bootstrap.servers", bs);
        for (String s : System.getenv().getOrDefault("CLIENT", "").split("\n"))
            if (s.contains("="))
                p.put(s.substring(0, s.indexOf('=')), s.substring(s.indexOf('=') + 1));
        try (Admin ad = Admin.create(p)) {
            ad.createTopics(
                  List.of(new NewTopic(in, 4, (short) -1), new NewTopic(out, 4, (short) -1)))
                .all()
                .get();
        }
        Properties pp = new Properties();
        pp.putAll(p);
        pp.put("key.serializer", "org.apache.kafka.common.serialization.StringSerializer");
        pp.put("value.serializer", "org.apache.kafka.common.serialization.StringSerializer");
        try (KafkaProducer<String, String> k = new KafkaProducer<>(pp)) {
            for (int i = 0; i < n; i++)
                k.send(new ProducerRecord<>(in, "k" + i % 97, Integer.toString(i)));
            k.flush();
        }

        Configuration c = new Configuration();
        c.setString("restart-strategy.type", "fixed-delay");
        c.setString("restart-strategy.fixed-delay.attempts", "20");
        c.setString("restart-strategy.fixed-delay.delay", "200 ms");
        c.setString("taskmanager.memory.network.min", "16mb");
        c.setString("taskmanager.memory.network.max", "16mb");
        c.setString("taskmanager.memory.managed.size", "16mb");
        StreamExecutionEnvironment env =
            StreamExecutionEnvironment.createLocalEnvironment(2, c); // = MiniCluster
        env.enableCheckpointing(300);
        KafkaSource<String> src = KafkaSource.<String>builder()
                                      .setBootstrapServers(bs)
                                      .setProperties(p)
                                      .setTopics(in)
                                      .setGroupId("g-" + id)
                                      .setStartingOffsets(OffsetsInitializer.earliest())
                                      .setBounded(OffsetsInitializer.latest())
                                      .setValueOnlyDeserializer(new SimpleStringSchema())
                                      .build();
        KafkaSink<String> sink = KafkaSink.<String>builder()
                                     .setKafkaProducerConfig(p)
                                     .setBootstrapServers(bs)
                                     .setRecordSerializer(KafkaRecordSerializationSchema.builder()
                                             .setTopic(out)
                                             .setValueSerializationSchema(new SimpleStringSchema())
                                             .build())
                                     .setDeliveryGuarantee(DeliveryGuarantee.EXACTLY_ONCE)
                                     .setTransactionalIdPrefix("tx-" + id)
                                     .setProperty("transaction.timeout.ms", "60000")
                                     .build();
        env.fromSource(src, WatermarkStrategy.noWatermarks(), "in")
            .map(new RichMapFunction<String, String>() {
                @Override
                public String map(String v) throws Exception {
                    long s = seen.incrementAndGet();
                    if (s % 50 == 0)
                        Thread.sleep(5);
                    if (s % (n / 4) == 0 && failuresLeft.getAndUpdate(x -> x > 0 ? x - 1 : 0) > 0)
                        throw new RuntimeException("injected");
                    return v;
                }
            })
            .sinkTo(sink);
        long t0 = System.currentTimeMillis();
        env.execute("eos");
        long ms = System.currentTimeMillis() - t0;

        Properties cp = new Properties();
        cp.putAll(p);
        cp.put("isolation.level", "read_committed");
        cp.put("auto.offset.reset", "earliest");
        cp.put("key.deserializer", "org.apache.kafka.common.serialization.StringDeserializer");
        cp.put("value.deserializer", "org.apache.kafka.common.serialization.StringDeserializer");
        BitSet got = new BitSet(n);
        int dup = 0, total = 0;
        try (KafkaConsumer<String, String> k = new KafkaConsumer<>(cp)) {
            List<TopicPartition> tps = new ArrayList<>();
            for (int i = 0; i < 4; i++) tps.add(new TopicPartition(out, i));
            k.assign(tps);
            Map<TopicPartition, Long> end = k.endOffsets(tps);
            long idle = System.currentTimeMillis() + 20000;
            while (System.currentTimeMillis() < idle) {
                boolean done = true;
                for (TopicPartition t : tps)
                    if (k.position(t) < end.get(t))
                        done = false;
                if (done)
                    break;
                for (ConsumerRecord<String, String> r : k.poll(Duration.ofMillis(200))) {
                    int v = Integer.parseInt(r.value());
                    if (got.get(v))
                        dup++;
                    got.set(v);
                    total++;
                }
            }
        }
        int missing = n - got.cardinality();
        System.out.printf("{\"test\":\"flink-eos\",\"n\":%d,\"total\":%d,\"missing\":%d,\"dup\":%d,"
                          + "\"restarts_used\":%d,\"ms\":%d,\"pass\":%b}%n",
            n, total, missing, dup,
            (a.length > 2 ? Integer.parseInt(a[2]) : 3) - failuresLeft.get(), ms,
            missing == 0 && dup == 0);
        System.exit(missing == 0 && dup == 0 ? 0 : 1);
    }
}
