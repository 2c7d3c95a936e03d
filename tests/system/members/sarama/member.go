// A member of a consumer group. harness/loads/members.py describes its input and output.
package main

import (
	"bufio"
	"context"
	"fmt"
	"log"
	"os"
	"strings"
	"time"

	"github.com/IBM/sarama"
	"github.com/xdg-go/scram"
)

func member(arguments []string) {
	servers, topic := strings.Split(arguments[0], ","), arguments[1]
	config := idempotentConfiguration()
	config.Consumer.Group.Session.Timeout = 6 * time.Second
	config.Consumer.Group.Heartbeat.Interval = 500 * time.Millisecond
	config.Consumer.Offsets.AutoCommit.Enable = false
	strategy := sarama.NewBalanceStrategyRoundRobin()
	if arguments[3] == "cooperative" {
		strategy = sarama.NewBalanceStrategyCooperativeSticky()
	}
	config.Consumer.Group.Rebalance.GroupStrategies = []sarama.BalanceStrategy{strategy}
	addLogin(config)
	group := must(sarama.NewConsumerGroup(servers, arguments[2], config))
	go func() {
		for err := range group.Errors() {
			log.Print(err)
		}
	}()
	running, stop := context.WithCancel(context.Background())
	go func() {
		produceInput(must(sarama.NewSyncProducer(servers, config)), topic)
		stop()
	}()
	for running.Err() == nil {
		if err := group.Consume(running, []string{topic}, reporter{}); err != nil {
			log.Print(err)
		}
	}
	check(group.Close())
}

// Sarama uses the newest request versions only if it is configured for the newest release.
func idempotentConfiguration() *sarama.Config {
	config := configurationOf(sarama.MaxVersion)
	config.Producer.Idempotent = true
	config.Producer.RequiredAcks = sarama.WaitForAll
	config.Net.MaxOpenRequests = 1
	return config
}

func produceInput(producer sarama.SyncProducer, topic string) {
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		var partition int32
		var value string
		fmt.Sscan(lines.Text(), &partition, &value)
		_, offset, err := producer.SendMessage(&sarama.ProducerMessage{
			Topic: topic, Partition: partition, Value: sarama.StringEncoder(value)})
		if err != nil {
			fmt.Println("failed", err)
			continue
		}
		fmt.Println("acked", partition, offset, value)
	}
}

// Prints assignments and records. It prints no commits, because Commit does not return a result.
type reporter struct{}

func (reporter) Setup(sarama.ConsumerGroupSession) error   { return nil }
func (reporter) Cleanup(sarama.ConsumerGroupSession) error { return nil }

func (reporter) ConsumeClaim(session sarama.ConsumerGroupSession,
	claim sarama.ConsumerGroupClaim) error {
	fmt.Println("assigned", claim.Partition())
	for record := range claim.Messages() {
		fmt.Println("record", record.Partition, record.Offset, string(record.Value))
		session.MarkMessage(record, "")
		session.Commit()
	}
	fmt.Println("revoked", claim.Partition())
	return nil
}

func addLogin(config *sarama.Config) {
	mechanism := os.Getenv("SASL_MECHANISM")
	if mechanism == "" {
		return
	}
	hashes := map[string]scram.HashGeneratorFcn{
		sarama.SASLTypeSCRAMSHA256: scram.SHA256, sarama.SASLTypeSCRAMSHA512: scram.SHA512}
	login := &config.Net.SASL
	login.Enable, login.Mechanism = true, sarama.SASLMechanism(mechanism)
	login.User, login.Password = os.Getenv("SASL_USERNAME"), os.Getenv("SASL_PASSWORD")
	login.SCRAMClientGeneratorFunc = func() sarama.SCRAMClient {
		return &scramClient{hash: hashes[mechanism]}
	}
}

// Sarama sends the messages of SCRAM, but the application must compute them.
type scramClient struct {
	*scram.ClientConversation
	hash scram.HashGeneratorFcn
}

func (client *scramClient) Begin(user, password, authorizationID string) error {
	client.ClientConversation =
		must(client.hash.NewClient(user, password, authorizationID)).NewConversation()
	return nil
}
