package dev.concordat.coordinator.log;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InvalidClassException;
import java.io.ObjectInputFilter;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.Serializable;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryMXBean;
import java.lang.management.ThreadMXBean;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.rmi.server.RMIServerSocketFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BinaryOperator;
import java.util.stream.Stream;
import javax.management.MBeanServerConnection;
import javax.management.NotificationFilterSupport;
import javax.management.ObjectName;
import javax.management.remote.JMXConnector;
import javax.management.remote.JMXConnectorFactory;
import javax.management.remote.JMXConnectorServer;
import javax.management.remote.JMXConnectorServerFactory;
import javax.management.remote.JMXServiceURL;
import javax.management.remote.rmi.RMIConnectorServer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs each case in a process of its own, because a process can set its filter only once. */
@Tag("slow")
class SerialFilterTest {

    private static final String OWN_FACTORY =
            "-Djdk.serialFilterFactory=dev.concordat.coordinator.log.SerialFilterTest$Factory";

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "-Dno.filter | installed exception own-filter",
                "-Djdk.serialFilter=!com.example.** | installed exception own-filter",
                "-Djdk.serialFilter=!java.io.IOException | installed own-filter",
                "-Djdk.serialFilter=dev.concordat.** | installed exception marker own-filter",
                OWN_FACTORY + " | installed exception own-filter",
                OWN_FACTORY + " -Djdk.serialFilter=!java.io.IOException | marker huge-array own-filter"
            })
    void operatorsSettingsDecideFirst(String options, String accepted) throws Exception {
        assertThat(outputOf(start(Reader.class, options.split(" ", -1)))).isEqualTo(accepted);
    }

    @Test
    void jmxClientCanQueryInvokeAndListen() throws Exception {
        Process server = start(JmxServer.class, "-Djava.rmi.server.hostname=127.0.0.1");
        try (BufferedReader output = server.inputReader()) {
            assertThat(outputOf(start(JmxClient.class, "-Durl=" + output.readLine())))
                    .isEqualTo("1 main");
        } finally {
            server.destroyForcibly();
        }
    }

    private static Process start(Class<?> main, String... options) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                Path.of("target", "classes") + ":" + Path.of("target", "test-classes")));
        command.addAll(List.of(options));
        command.add(main.getName());
        return new ProcessBuilder(command).redirectErrorStream(true).start();
    }

    private static String outputOf(Process process) throws IOException {
        return new String(process.getInputStream().readAllBytes(), UTF_8).strip();
    }

    private record Marker() implements Serializable {}

    /** An operator's factory that behaves like the default one. */
    public static final class Factory implements BinaryOperator<ObjectInputFilter> {

        @Override
        public ObjectInputFilter apply(ObjectInputFilter current, ObjectInputFilter requested) {
            return requested;
        }
    }

    /** Prints what it can deserialize. */
    static final class Reader {

        public static void main(String[] arguments) throws Exception {
            System.out.print(SerialFilter.install() ? "installed" : "");
            tryRead("exception", streamOf(new IOException("refused")));
            tryRead("marker", streamOf(new ArrayList<>(List.of(new Marker()))));
            tryRead("huge-array", streamOf(new byte[2_000_000]));
            ObjectInputStream filtered = streamOf(new Marker());
            filtered.setObjectInputFilter(info -> ObjectInputFilter.Status.ALLOWED);
            tryRead("own-filter", filtered);
        }

        private static ObjectInputStream streamOf(Object value) throws IOException {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            try (ObjectOutputStream out = new ObjectOutputStream(bytes)) {
                out.writeObject(value);
            }
            return new ObjectInputStream(new ByteArrayInputStream(bytes.toByteArray()));
        }

        private static void tryRead(String name, ObjectInputStream in) throws IOException, ClassNotFoundException {
            try (in) {
                in.readObject();
                System.out.print(" " + name);
            } catch (InvalidClassException rejected) {
                // Its name is missing from the output.
            }
        }
    }

    /** Serves JMX on loopback until its input ends. Like the connector for local tools, it has no filter of its own. */
    static final class JmxServer {

        public static void main(String[] arguments) throws IOException {
            SerialFilter.install();
            RMIServerSocketFactory loopback = port -> new ServerSocket(port, 0, InetAddress.getLoopbackAddress());
            JMXConnectorServer server = JMXConnectorServerFactory.newJMXConnectorServer(
                    new JMXServiceURL("rmi", "127.0.0.1", 0),
                    Map.of(RMIConnectorServer.RMI_SERVER_SOCKET_FACTORY_ATTRIBUTE, loopback),
                    ManagementFactory.getPlatformMBeanServer());
            server.start();
            System.out.println(server.getAddress());
            System.in.readAllBytes();
            server.stop();
        }
    }

    static final class JmxClient {

        @SuppressWarnings("BanJNDI") // The URL is that of the test's own server.
        public static void main(String[] arguments) throws Exception {
            try (JMXConnector connector = JMXConnectorFactory.connect(new JMXServiceURL(System.getProperty("url")))) {
                MBeanServerConnection server = connector.getMBeanServerConnection();
                ObjectName memory = new ObjectName(ManagementFactory.MEMORY_MXBEAN_NAME);
                server.addNotificationListener(memory, (event, handback) -> {}, new NotificationFilterSupport(), null);
                ManagementFactory.getPlatformMXBean(server, MemoryMXBean.class).setVerbose(false);
                ThreadMXBean threads = ManagementFactory.getPlatformMXBean(server, ThreadMXBean.class);
                System.out.print(server.queryNames(memory, null).size());
                Stream.of(threads.getThreadInfo(threads.getAllThreadIds(), 1))
                        .filter(thread ->
                                thread != null && thread.getThreadName().equals("main"))
                        .forEach(thread -> System.out.print(" " + thread.getThreadName()));
            }
        }
    }
}
