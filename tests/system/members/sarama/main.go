// Uses a broker with Sarama, which sends the request versions of the Kafka release that it is given.
//
//	sarama SERVER RELEASE read TOPIC        writes to partition 0 with each codec, reads all partitions
//	sarama SERVER RELEASE describe GROUP    prints the subscription and the assignment of each member
//	sarama member ...                       see member.go
//	sarama transactor ...                   see transactor.go
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"time"

	"github.com/IBM/sarama"
)

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

func configuration() *sarama.Config {
	return configurationOf(must(sarama.ParseKafkaVersion(os.Args[2])))
}

func configurationOf(release sarama.KafkaVersion) *sarama.Config {
	config := sarama.NewConfig()
	config.Version = release
	config.Producer.Return.Successes = true
	config.Producer.Partitioner = sarama.NewManualPartitioner
	config.Consumer.Return.Errors = true
	config.Consumer.Offsets.Initial = sarama.OffsetOldest
	config.Consumer.MaxWaitTime = 100 * time.Millisecond
	return config
}

func main() {
	log.SetFlags(0)
	roles := map[string]func(arguments []string){"member": member, "transactor": transactor}
	if role, isKnown := roles[os.Args[1]]; isKnown {
		role(os.Args[2:])
		return
	}
	servers, name := os.Args[1:2], os.Args[4]
	if os.Args[3] == "describe" {
		describe(servers, name)
		return
	}
	read(servers, name, write(servers, name))
}

// Returns the number of records.
func write(servers []string, topic string) int {
	codecs := []sarama.CompressionCodec{sarama.CompressionNone, sarama.CompressionGZIP,
		sarama.CompressionSnappy, sarama.CompressionLZ4}
	if configuration().Version.IsAtLeast(sarama.V2_1_0_0) {
		codecs = append(codecs, sarama.CompressionZSTD)
	}
	for _, codec := range codecs {
		config := configuration()
		config.Producer.Compression = codec
		producer := must(sarama.NewSyncProducer(servers, config))
		_, _, err := producer.SendMessage(
			&sarama.ProducerMessage{Topic: topic, Value: sarama.StringEncoder(codec.String())})
		must(producer, err).Close()
	}
	return len(codecs)
}

// Sends the values of all records to the channel.
type reader chan string

func (reader) Setup(sarama.ConsumerGroupSession) error   { return nil }
func (reader) Cleanup(sarama.ConsumerGroupSession) error { return nil }

func (values reader) ConsumeClaim(session sarama.ConsumerGroupSession,
	claim sarama.ConsumerGroupClaim) error {
	for record := range claim.Messages() {
		session.MarkMessage(record, "")
		values <- string(record.Value)
	}
	return nil
}

// The group has the name of the topic. It continues for some empty Fetch responses, and commits.
func read(servers []string, topic string, count int) {
	group := must(sarama.NewConsumerGroup(servers, topic, configuration()))
	go func() {
		for err := range group.Errors() {
			log.Fatal(err)
		}
	}()
	values := make(reader)
	running, stop := context.WithCancel(context.Background())
	go func() {
		for range count {
			fmt.Println(<-values)
		}
		time.AfterFunc(300*time.Millisecond, stop)
	}()
	must(group, group.Consume(running, []string{topic}, values)).Close()
	admin := must(sarama.NewClusterAdmin(servers, configuration()))
	offsets := must(admin.ListConsumerGroupOffsets(topic, map[string][]int32{topic: {0}}))
	fmt.Println("committed", offsets.GetBlock(topic, 0).Offset)
}

func describe(servers []string, group string) {
	admin := must(sarama.NewClusterAdmin(servers, configuration()))
	for _, member := range must(admin.DescribeConsumerGroups([]string{group}))[0].Members {
		subscription := must(member.GetMemberMetadata())
		assignment := must(member.GetMemberAssignment())
		if subscription != nil && assignment != nil {
			fmt.Println(subscription.Topics, assignment.Topics)
		}
	}
}
