// A member of a consumer group with franz-go. harness/loads/members.py describes its input and output.
package main

import (
	"bufio"
	"context"
	"fmt"
	"log"
	"os"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl"
	"github.com/twmb/franz-go/pkg/sasl/scram"
)

func member(arguments []string) {
	servers, topic, group, mode := arguments[0], arguments[1], arguments[2], arguments[3]
	report := func(event string) func(context.Context, *kgo.Client, map[string][]int32) {
		return func(_ context.Context, _ *kgo.Client, partitions map[string][]int32) {
			fmt.Println(event, strings.Trim(fmt.Sprint(partitions[topic]), "[]"))
		}
	}
	client := must(kgo.NewClient(
		kgo.SeedBrokers(strings.Split(servers, ",")...),
		kgo.DefaultProduceTopic(topic),
		kgo.RecordPartitioner(kgo.ManualPartitioner()),
		kgo.MetadataMinAge(250*time.Millisecond),
		kgo.ConsumeTopics(topic),
		kgo.ConsumerGroup(group),
		kgo.SessionTimeout(6*time.Second),
		kgo.HeartbeatInterval(500*time.Millisecond),
		kgo.FetchMaxWait(500*time.Millisecond),
		kgo.DisableAutoCommit(),
		kgo.BlockRebalanceOnPoll(),
		kgo.OnPartitionsAssigned(report("assigned")),
		kgo.OnPartitionsRevoked(report("revoked")),
		kgo.OnPartitionsLost(report("revoked")),
		kgo.SASL(logins()...),
		protocol(mode)))
	running, stop := context.WithCancel(context.Background())
	go func() {
		produce(client)
		stop()
	}()
	for running.Err() == nil {
		process(client, client.PollFetches(running))
		client.AllowRebalance()
	}
	client.Close()
}

func logins() []sasl.Mechanism {
	user := scram.Auth{User: os.Getenv("SASL_USERNAME"), Pass: os.Getenv("SASL_PASSWORD")}
	switch os.Getenv("SASL_MECHANISM") {
	case "SCRAM-SHA-256":
		return []sasl.Mechanism{user.AsSha256Mechanism()}
	case "SCRAM-SHA-512":
		return []sasl.Mechanism{user.AsSha512Mechanism()}
	}
	return nil
}

func protocol(mode string) kgo.Opt {
	switch mode {
	case "eager":
		return kgo.Balancers(kgo.RoundRobinBalancer())
	case "cooperative":
		return kgo.Balancers(kgo.CooperativeStickyBalancer())
	}
	return kgo.ServerSideBalancer()
}

func produce(client *kgo.Client) {
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		var record kgo.Record
		fmt.Sscan(lines.Text(), &record.Partition, &record.Value)
		if err := client.ProduceSync(context.Background(), &record).FirstErr(); err != nil {
			fmt.Println("failed", err)
			continue
		}
		fmt.Println("acked", record.Partition, record.Offset, string(record.Value))
	}
}

func process(client *kgo.Client, fetches kgo.Fetches) {
	fetches.EachError(func(_ string, _ int32, err error) { log.Print(err) })
	next := map[int32]int64{}
	for _, record := range fetches.Records() {
		fmt.Println("record", record.Partition, record.Offset, string(record.Value))
		next[record.Partition] = record.Offset + 1
	}
	if err := client.CommitRecords(context.Background(), fetches.Records()...); err != nil {
		log.Print(err)
		return
	}
	for partition, offset := range next {
		fmt.Println("committed", partition, offset)
	}
}
