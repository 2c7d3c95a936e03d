// A transactional producer and a consumer with read_committed, with the arguments that
// transactions/test_transactions.py describes.
package main

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/IBM/sarama"
)

func transactor(arguments []string) {
	servers, topic, name := arguments[:1], arguments[1], arguments[2]
	config := idempotentConfiguration()
	config.Producer.Transaction.ID = name
	config.Consumer.IsolationLevel = sarama.ReadCommitted
	producer := must(sarama.NewSyncProducer(servers, config))
	for _, step := range arguments[3:] {
		result, value, _ := strings.Cut(step, ":")
		check(producer.BeginTxn())
		check(producer.SendMessages([]*sarama.ProducerMessage{
			{Topic: topic, Partition: 0, Value: sarama.StringEncoder(value)},
			{Topic: topic, Partition: 1, Value: sarama.StringEncoder(value)}}))
		check(producer.AddOffsetsToTxn(map[string][]*sarama.PartitionOffsetMetadata{
			topic: {{Offset: must(strconv.ParseInt(value, 10, 64)), LeaderEpoch: -1}}}, name))
		if result == "commit" {
			check(producer.CommitTxn())
		} else {
			check(producer.AbortTxn())
		}
	}
	consumer := must(sarama.NewConsumer(servers, config))
	for partition := range int32(2) {
		records := must(consumer.ConsumePartition(topic, partition, sarama.OffsetOldest)).Messages()
		go func() {
			for record := range records {
				fmt.Println(record.Partition, string(record.Value))
			}
		}()
	}
	select {}
}
