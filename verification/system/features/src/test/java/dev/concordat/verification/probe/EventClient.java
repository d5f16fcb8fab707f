package dev.concordat.verification.probe;

import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/** The client with which a probe process reports to the {@link EventServer}. Thread-safe. */
final class EventClient {

    private final int port;
    private final String process;
    private final ConcurrentLinkedQueue<Connection> idle = new ConcurrentLinkedQueue<>();

    /**
     * Creates a client that connects on demand.
     *
     * @param process the name of the reporting process
     */
    EventClient(int port, String process) {
        this.port = port;
        this.process = process;
    }

    /** Sends the message and waits for the response, so that nothing happens before it is recorded. */
    @Nullable
    Object send(EventMessage eventMessage) {
        try {
            Connection connection = idle.poll();
            if (connection == null) {
                connection = new Connection(new Socket(InetAddress.getLoopbackAddress(), port));
                connection.out.writeUTF(process);
            }
            connection.out.writeObject(eventMessage);
            connection.out.reset();
            connection.out.flush();
            EventMessage.Response response =
                    (EventMessage.Response) connection.in().readObject();
            idle.add(connection);
            if (response.refusal() != null) {
                throw new IllegalArgumentException(response.refusal());
            }
            return response.value();
        } catch (IOException e) {
            throw new UncheckedIOException("the probe is gone", e);
        } catch (ClassNotFoundException e) {
            throw new IllegalStateException(e);
        }
    }

    /** A connection, used by one thread at a time. */
    private static final class Connection {
        private final Socket socket;
        private final ObjectOutputStream out;
        private @Nullable ObjectInputStream in;

        Connection(Socket socket) throws IOException {
            this.socket = socket;
            socket.setTcpNoDelay(true);
            this.out = new ObjectOutputStream(socket.getOutputStream());
        }

        /** Opens the input stream lazily, because its header arrives only with the first response. */
        ObjectInputStream in() throws IOException {
            ObjectInputStream opened = in;
            if (opened == null) {
                opened = new ObjectInputStream(socket.getInputStream());
                in = opened;
            }
            return opened;
        }
    }
}
