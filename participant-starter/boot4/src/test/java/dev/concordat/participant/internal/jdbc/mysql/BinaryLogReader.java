package dev.concordat.participant.internal.jdbc.mysql;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/** Streams the binary log of a local server as an account without a password, like change data capture or a replica. No driver has these commands. */
final class BinaryLogReader implements AutoCloseable {

    private static final int PROTOCOL_41_WITH_PLUGINS = 0x88201;
    private static final byte OK = 0;
    private static final byte SWITCH_PLUGIN = (byte) 0xfe;
    private static final byte QUERY = 0x03;
    private static final byte BINLOG_DUMP = 0x12;
    private static final byte REGISTER_REPLICA = 0x15;
    private static final int FIRST_POSITION = 4;

    private final Socket socket;
    private int sequence;

    BinaryLogReader(int port, String account, int serverId, boolean registers) throws IOException {
        socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout(10_000);
        logIn(account);
        execute(packet().put(QUERY)
                .put(
                        "set @master_binlog_checksum = 'CRC32', @source_binlog_checksum = 'CRC32', @mariadb_slave_capability = 4"
                                .getBytes(US_ASCII)));
        if (registers) {
            execute(packet().put(REGISTER_REPLICA).putInt(serverId).put(new byte[13]));
        }
        execute(packet().put(BINLOG_DUMP)
                .putInt(FIRST_POSITION)
                .putShort((short) 0)
                .putInt(serverId));
    }

    /** Reads events until one contains the text, and fails if none arrives. */
    void readUntil(String text) throws IOException {
        String event;
        do {
            event = new String(read(), US_ASCII);
        } while (!event.contains(text));
    }

    private void logIn(String account) throws IOException {
        byte[] unusedGreeting = read();
        write(packet().putInt(PROTOCOL_41_WITH_PLUGINS)
                .putInt(1 << 24)
                .put((byte) 33)
                .put(new byte[23])
                .put((account + "\0\0mysql_native_password\0").getBytes(US_ASCII)));
        byte[] response = read();
        if (response[0] == SWITCH_PLUGIN) {
            write(packet());
            response = read();
        }
        requireOk(response);
    }

    private void execute(ByteBuffer command) throws IOException {
        sequence = 0;
        write(command);
        requireOk(read());
    }

    private static void requireOk(byte[] response) {
        assertThat(response[0]).as("%s", new String(response, US_ASCII)).isEqualTo(OK);
    }

    /** Leaves room for the header. */
    private static ByteBuffer packet() {
        return ByteBuffer.allocate(255).order(ByteOrder.LITTLE_ENDIAN).putInt(0);
    }

    private void write(ByteBuffer packet) throws IOException {
        packet.putInt(0, (packet.position() - Integer.BYTES) | (sequence << 24));
        byte[] bytes = new byte[packet.position()];
        packet.get(0, bytes);
        socket.getOutputStream().write(bytes);
    }

    private byte[] read() throws IOException {
        int header = ByteBuffer.wrap(socket.getInputStream().readNBytes(Integer.BYTES))
                .order(ByteOrder.LITTLE_ENDIAN)
                .getInt();
        sequence = (header >>> 24) + 1;
        return socket.getInputStream().readNBytes(header & 0xffffff);
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
