// A transactional producer and a consumer with read_committed, with the arguments that
// transactions/test_transactions.py describes.
package main

import (
	"context"
	"fmt"
	"strconv"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

func transactor(arguments []string) {
	servers, topic, name := kgo.SeedBrokers(arguments[0]), arguments[1], arguments[2]
	ctx := context.Background()
	producer := must(kgo.NewClient(servers, kgo.TransactionalID(name),
		kgo.DefaultProduceTopic(topic), kgo.RecordPartitioner(kgo.ManualPartitioner())))
	for _, step := range arguments[3:] {
		result, value, _ := strings.Cut(step, ":")
		check(producer.BeginTransaction())
		check(producer.ProduceSync(ctx, &kgo.Record{Partition: 0, Value: []byte(value)},
			&kgo.Record{Partition: 1, Value: []byte(value)}).FirstErr())
		sendOffset(producer, topic, name, must(strconv.ParseInt(value, 10, 64)))
		check(producer.EndTransaction(ctx, result == "commit"))
	}
	consumer := must(kgo.NewClient(servers, kgo.ConsumeTopics(topic),
		kgo.FetchIsolationLevel(kgo.ReadCommitted())))
	for {
		fetches := consumer.PollFetches(ctx)
		check(fetches.Err())
		for _, record := range fetches.Records() {
			fmt.Println(record.Partition, string(record.Value))
		}
	}
}

// GroupTransactSession commits only offsets that it has consumed, so the requests are built here.
func sendOffset(producer *kgo.Client, topic, name string, offset int64) {
	ctx := context.Background()
	id, epoch, err := producer.ProducerID(ctx)
	check(err)
	add := kmsg.AddOffsetsToTxnRequest{
		TransactionalID: name, Group: name, ProducerID: id, ProducerEpoch: epoch}
	check(kerr.ErrorForCode(must(add.RequestWith(ctx, producer)).ErrorCode))
	commit := kmsg.TxnOffsetCommitRequest{
		TransactionalID: name, Group: name, ProducerID: id, ProducerEpoch: epoch, Generation: -1,
		Topics: []kmsg.TxnOffsetCommitRequestTopic{{Topic: topic,
			Partitions: []kmsg.TxnOffsetCommitRequestTopicPartition{
				{Offset: offset, LeaderEpoch: -1}}}}}
	response := must(commit.RequestWith(ctx, producer))
	check(kerr.ErrorForCode(response.Topics[0].Partitions[0].ErrorCode))
}
