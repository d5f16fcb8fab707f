package dev.concordat.verification.rocketmq;

import java.util.List;
import org.apache.rocketmq.auth.config.AuthConfig;
import org.apache.rocketmq.broker.BrokerController;
import org.apache.rocketmq.common.BrokerConfig;
import org.apache.rocketmq.common.MQVersion;
import org.apache.rocketmq.common.TopicConfig;
import org.apache.rocketmq.common.namesrv.NamesrvConfig;
import org.apache.rocketmq.namesrv.NamesrvController;
import org.apache.rocketmq.remoting.netty.NettyClientConfig;
import org.apache.rocketmq.remoting.netty.NettyServerConfig;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.apache.rocketmq.store.config.MessageStoreConfig;
import org.apache.rocketmq.store.ha.DefaultHAService;
import org.springframework.util.Assert;

/** Runs a name server and a broker on loopback. The arguments are their ports, and they store everything under {@code user.home}. */
public final class BrokerMain {

    static final String NAME = "broker";
    static final int QUEUES = 4;
    static final String READY = "The broker is ready";
    private static final String LOOPBACK = "127.0.0.1";

    /** Replaces the replication service, which always listens on all interfaces. */
    public static final class NoReplication extends DefaultHAService {
        @Override
        public void start() {}
    }

    private BrokerMain() {}

    static void main(String[] ports) {
        try {
            System.setProperty(RemotingCommand.REMOTING_VERSION_KEY, Integer.toString(MQVersion.CURRENT_VERSION));
            NamesrvController nameServer =
                    new NamesrvController(new NamesrvConfig(), listener(Integer.parseInt(ports[0])));
            Assert.state(nameServer.initialize(), "Could not initialize the name server");
            nameServer.start();
            startBroker(LOOPBACK + ":" + ports[0], Integer.parseInt(ports[1]));
            System.out.println(READY);
        } catch (Exception | LinkageError e) {
            e.printStackTrace();
            System.exit(1);
        }
    }

    private static void startBroker(String nameServer, int port) throws Exception {
        BrokerConfig config = new BrokerConfig();
        config.setBrokerName(NAME);
        config.setBrokerIP1(LOOPBACK);
        config.setBrokerIP2(LOOPBACK);
        config.setNamesrvAddr(nameServer);
        config.setAutoCreateTopicEnable(false);
        config.setBrokerFastFailureEnable(false);
        MessageStoreConfig store = new MessageStoreConfig();
        store.setMappedFileSizeCommitLog(16 << 20);
        store.setMaxHashSlotNum(1_000);
        store.setMaxIndexNum(100_000);
        store.setOsPageCacheBusyTimeOutMills(30_000);

        // With port 0 during the initialization, the broker's second listener takes any free port.
        NettyServerConfig listener = listener(0);
        BrokerController broker =
                new BrokerController(config, listener, new NettyClientConfig(), store, new AuthConfig());
        Assert.state(broker.initialize(), "Could not initialize the broker");
        Assert.isInstanceOf(NoReplication.class, broker.getMessageStore().getHaService());
        listener.setListenPort(port);
        for (String topic : List.of("orders", "shipments", "tenant%orders")) {
            broker.getTopicConfigManager().updateTopicConfig(new TopicConfig(topic, QUEUES, QUEUES));
        }
        broker.start();
    }

    private static NettyServerConfig listener(int port) {
        NettyServerConfig config = new NettyServerConfig();
        config.setBindAddress(LOOPBACK);
        config.setListenPort(port);
        return config;
    }
}
