from kafka import KafkaConsumer, KafkaProducer


def test_billing_receives_an_order(bootstrap_servers):
    with KafkaProducer(bootstrap_servers=bootstrap_servers) as producer:
        producer.send("orders", b"notebook").get(timeout=30)

    with KafkaConsumer("orders", bootstrap_servers=bootstrap_servers, group_id="billing",
                       auto_offset_reset="earliest", consumer_timeout_ms=30_000) as consumer:
        assert next(consumer).value == b"notebook"
