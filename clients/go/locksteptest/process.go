package locksteptest

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	lockstep "lockstep.invalid/lockstep/clients/go"
)

const (
	startTimeout = 5 * time.Minute // The first start of an installation creates its class cache.
	portTaken    = 72
	portAttempts = 5
)

// Other LOCKSTEP_ variables would set options of the node.
var inherited = regexp.MustCompile(`^LOCKSTEP_(CACHE|HEAP|JAVA_HOME|JAVA_OPTS|LOG_LEVEL)=`)

// A process is a node, with the connection that it opens to its kit. It ends with that connection.
type process struct {
	endpoint, zooKeeper string

	mu         sync.Mutex
	connection net.Conn
}

func start() (*process, error) {
	for attempt := 1; ; attempt++ {
		p, err := startOnce()
		if exit := new(exec.ExitError); !errors.As(err, &exit) || exit.ExitCode() != portTaken || attempt == portAttempts {
			return p, err
		}
	}
}

func startOnce() (*process, error) {
	listener, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		return nil, err
	}
	defer listener.Close()
	var log bytes.Buffer
	node, err := command()
	if err == nil {
		node.Stdout, node.Stderr, node.WaitDelay = &log, &log, time.Second
		node.Env = slices.DeleteFunc(append([]string{"LOCKSTEP_HEAP=256m"}, os.Environ()...), func(entry string) bool {
			return strings.HasPrefix(entry, "LOCKSTEP_") && !inherited.MatchString(entry)
		})
		node.Env = append(node.Env, fmt.Sprint("LOCKSTEP_TEST_CONTROL=", listener.Addr().(*net.TCPAddr).Port))
		err = node.Start()
	}
	if err != nil {
		return nil, fmt.Errorf("%w: set LOCKSTEP_JAR to the path of lockstep.jar, or LOCKSTEP_HOME to the folder that contains bin/lockstep", err)
	}
	exit := make(chan error, 1)
	go func() {
		exit <- node.Wait()
		listener.Close()
	}()
	defer time.AfterFunc(startTimeout, func() { node.Process.Kill() }).Stop()
	p := new(process)
	if p.connection, err = listener.Accept(); err == nil {
		if err = p.warmUp(); err == nil {
			return p, nil
		}
		p.connection.Close()
	}
	err = cmp.Or(<-exit, err)
	return nil, fmt.Errorf("the node did not start (%w). Its log:\n%s", err, &log)
}

func command() (*exec.Cmd, error) {
	program := func(home, name string) string {
		if home == "" {
			return name
		}
		return filepath.Join(home, "bin", name)
	}
	jar := variable("LOCKSTEP_JAR")
	if jar == "" {
		return exec.Command(program(variable("LOCKSTEP_HOME"), "lockstep"), "node"), nil
	}
	// The jar itself runs on Java 17, and finds a Java for the server.
	found, err := exec.Command(program(cmp.Or(variable("LOCKSTEP_JAVA_HOME"), variable("JAVA_HOME")), "java"), "-jar", jar, "java").CombinedOutput()
	lines := strings.Split(strings.TrimSpace(string(found)), "\n")
	if err != nil {
		return nil, fmt.Errorf("cannot run %s: %w: %s", jar, err, found)
	}
	return exec.Command(lines[len(lines)-1], "-Xmx"+cmp.Or(variable("LOCKSTEP_HEAP"), "256m"), "-XX:TieredStopAtLevel=1", "-jar", jar, "node"), nil
}

func variable(name string) string { return strings.TrimSpace(os.Getenv(name)) }

// warmUp takes a lock, because the first acquire of a cold node can outlast a test's timeout.
func (p *process) warmUp() error {
	addresses, err := p.send("link")
	if err != nil {
		return err
	}
	p.endpoint, p.zooKeeper, _ = strings.Cut(addresses, " ")
	client, err := p.connect(lockstep.WithTimeout(startTimeout))
	if err != nil {
		return err
	}
	defer client.Close()
	nothing := func(context.Context, *lockstep.Grant) error { return nil }
	return client.WithLock(context.Background(), "lockstep-test-kit", nothing, lockstep.TTL(startTimeout), lockstep.MaxWait(0))
}

func (p *process) connect(options ...lockstep.Option) (*lockstep.Client, error) {
	own := []lockstep.Option{lockstep.WithEndpoints(p.endpoint), lockstep.WithCertificates(""), lockstep.WithToken("")}
	return lockstep.New(append(own, options...)...)
}

func (p *process) send(words ...string) (string, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for i, word := range words {
		words[i] = url.QueryEscape(word)
	}
	fmt.Fprintln(p.connection, strings.Join(words, " ")) // After a failure, the read fails too.
	reply, err := bufio.NewReader(p.connection).ReadString('\n')
	if err != nil {
		return "", fmt.Errorf("the node has ended: %w", err)
	}
	status, text, _ := strings.Cut(strings.TrimSpace(reply), " ")
	if status != "ok" {
		return "", errors.New(text)
	}
	return text, nil
}
