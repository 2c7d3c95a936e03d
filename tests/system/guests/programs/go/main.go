// The shop of shop_confluent.py, with franz-go.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

func connect(options ...kgo.Opt) *kgo.Client {
	brokers := kgo.SeedBrokers(strings.Split(os.Getenv("KAFKA_BOOTSTRAP_SERVERS"), ",")...)
	client, err := kgo.NewClient(append(options, brokers)...)
	if err != nil {
		log.Fatal(err)
	}
	return client
}

func sell(ctx context.Context) {
	count, _ := strconv.Atoi(os.Getenv("ORDERS"))
	gap, _ := strconv.Atoi(os.Getenv("GAP_MS"))
	client := connect(kgo.DefaultProduceTopic("orders"))
	for number := 0; number < count; number++ {
		client.Produce(ctx, kgo.StringRecord(fmt.Sprintf("%d-%d", os.Getpid(), number)), nil)
		time.Sleep(time.Duration(gap) * time.Millisecond)
	}
	if err := client.Flush(ctx); err != nil {
		log.Fatal(err)
	}
}

func bill(ctx context.Context) {
	client := connect(kgo.ConsumerGroup("billing"), kgo.ConsumeTopics("orders"))
	for {
		client.PollFetches(ctx).EachRecord(func(record *kgo.Record) {
			fmt.Println("billed", string(record.Value))
		})
	}
}

func main() {
	if os.Args[1] == "sell" {
		sell(context.Background())
	} else {
		bill(context.Background())
	}
}
