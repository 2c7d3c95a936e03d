// A member of a consumer group with kafka-go: the word member, followed by the arguments that
// harness/loads/members.py describes.
package main

import (
	"bufio"
	"context"
	"fmt"
	"log"
	"os"
	"strings"
	"time"

	"github.com/segmentio/kafka-go"
	"github.com/segmentio/kafka-go/sasl"
	"github.com/segmentio/kafka-go/sasl/scram"
)

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

// A Reader with a group id does not report its assignment, so this uses ConsumerGroup, as it does.
func main() {
	servers, topic := strings.Split(os.Args[2], ","), os.Args[3]
	dialer := &kafka.Dialer{Timeout: 10 * time.Second, SASLMechanism: login()}
	group := must(kafka.NewConsumerGroup(kafka.ConsumerGroupConfig{
		ID: os.Args[4], Brokers: servers, Topics: []string{topic}, Dialer: dialer,
		GroupBalancers: []kafka.GroupBalancer{kafka.RoundRobinGroupBalancer{}},
		SessionTimeout: 6 * time.Second, HeartbeatInterval: 500 * time.Millisecond,
		JoinGroupBackoff: 500 * time.Millisecond, StartOffset: kafka.FirstOffset}))
	running, stop := context.WithCancel(context.Background())
	go func() {
		produceInput(servers, topic)
		stop()
	}()
	for running.Err() == nil {
		generation, err := group.Next(running)
		if err != nil {
			log.Print(err)
			continue
		}
		for _, assignment := range generation.Assignments[topic] {
			generation.Start(func(ctx context.Context) {
				reader := kafka.NewReader(kafka.ReaderConfig{Brokers: servers, Topic: topic,
					Partition: assignment.ID, Dialer: dialer, MaxWait: 500 * time.Millisecond})
				defer reader.Close()
				reader.SetOffset(assignment.Offset)
				fmt.Println("assigned", assignment.ID)
				consume(ctx, reader, generation)
				fmt.Println("revoked", assignment.ID)
			})
		}
	}
	group.Close()
}

func login() sasl.Mechanism {
	algorithms := map[string]scram.Algorithm{
		"SCRAM-SHA-256": scram.SHA256, "SCRAM-SHA-512": scram.SHA512}
	algorithm, isSet := algorithms[os.Getenv("SASL_MECHANISM")]
	if !isSet {
		return nil
	}
	return must(scram.Mechanism(algorithm, os.Getenv("SASL_USERNAME"), os.Getenv("SASL_PASSWORD")))
}

func consume(ctx context.Context, reader *kafka.Reader, generation *kafka.Generation) {
	for ctx.Err() == nil {
		record, err := reader.ReadMessage(ctx)
		if err != nil {
			log.Print(err)
			continue
		}
		fmt.Println("record", record.Partition, record.Offset, string(record.Value))
		offsets := map[string]map[int]int64{record.Topic: {record.Partition: record.Offset + 1}}
		if err := generation.CommitOffsets(offsets); err != nil {
			log.Print(err)
			continue
		}
		fmt.Println("committed", record.Partition, record.Offset+1)
	}
}

func produceInput(servers []string, topic string) {
	writer := kafka.Writer{
		Addr: kafka.TCP(servers...), Topic: topic, RequiredAcks: kafka.RequireAll, BatchSize: 1,
		Transport: &kafka.Transport{SASL: login()},
		Balancer: kafka.BalancerFunc(func(record kafka.Message, _ ...int) int {
			return record.Partition
		}),
		Completion: func(records []kafka.Message, err error) {
			if err == nil {
				fmt.Println("acked", records[0].Partition, records[0].Offset, string(records[0].Value))
			}
		}}
	defer writer.Close()
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		var record kafka.Message
		fmt.Sscan(lines.Text(), &record.Partition, &record.Value)
		if err := writer.WriteMessages(context.Background(), record); err != nil {
			fmt.Println("failed", err)
		}
	}
}
