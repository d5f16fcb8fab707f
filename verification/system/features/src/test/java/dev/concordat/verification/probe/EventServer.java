package dev.concordat.verification.probe;

import java.io.EOFException;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A server that records the events of the probe's processes and triggers the planned kills. A process continues only
 * after its event is recorded, so a kill loses no event. Thread-safe.
 */
final class EventServer implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(EventServer.class);

    private final ServerSocket socket;
    private final Predicate<String> kill;
    private final Map<String, Journal> journals = new ConcurrentHashMap<>();
    private final Map<String, KillTrigger> triggers = new ConcurrentHashMap<>();

    private final Map<String, Integer> connections = new ConcurrentHashMap<>();

    /**
     * Starts the server.
     *
     * @param kill immediately kills the named process or the leader ({@link KillTrigger#LEADER}), and returns whether there
     *     was one to kill
     */
    EventServer(Predicate<String> kill) {
        this.kill = kill;
        try {
            this.socket = new ServerSocket(0, 200, InetAddress.getLoopbackAddress());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        Thread.ofPlatform().daemon().name("desk").start(this::accept);
    }

    int port() {
        return socket.getLocalPort();
    }

    /**
     * Starts recording a run.
     *
     * @param abortCause the kill planned for the run, or null for none
     */
    void begin(Journal journal, @Nullable KillTrigger abortCause) {
        journals.put(journal.run(), journal);
        if (abortCause != null) {
            triggers.put(journal.run(), abortCause);
        }
    }

    /** Stops recording a run and rejects its later events. */
    void end(Journal journal) {
        journals.remove(journal.run());
        triggers.remove(journal.run());
    }

    /** Whether all messages of the process have been read. Meaningful only after the process has exited. */
    boolean hasReceivedAllFrom(String process) {
        return connections.getOrDefault(process, 0) == 0;
    }

    private void accept() {
        while (!socket.isClosed()) {
            try {
                Socket connection = socket.accept();
                Thread.ofVirtual().start(() -> serve(connection));
            } catch (SocketException closed) {
                return;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    private void serve(Socket connection) {
        String process = "";
        try (connection) {
            connection.setTcpNoDelay(true);
            ObjectInputStream in = new ObjectInputStream(connection.getInputStream());
            ObjectOutputStream out = new ObjectOutputStream(connection.getOutputStream());
            process = in.readUTF();
            connections.merge(process, 1, Integer::sum);
            while (true) {
                EventMessage.Response response = respond((EventMessage) in.readObject(), process);
                out.writeObject(response);
                out.reset();
                out.flush();
            }
        } catch (EOFException | SocketException killed) {
            // The normal end of a connection: the process was killed.
        } catch (IOException | ClassNotFoundException e) {
            LOG.error("a word of {} was lost", process, e);
        } finally {
            connections.computeIfPresent(process, (name, count) -> count - 1);
        }
    }

    private EventMessage.Response respond(EventMessage eventMessage, String process) {
        try {
            return switch (eventMessage) {
                case EventMessage.Entry entry -> new EventMessage.Response(recordEntry(entry, process), null);
                case EventMessage.Callback callback -> {
                    journals.values().forEach(journal -> {
                        if (journal.transactions().stream().anyMatch(callback.text()::contains)) {
                            reached(journal, "", callback.moment(), process);
                        }
                    });
                    yield new EventMessage.Response(null, null);
                }
                case EventMessage.Effect effect -> {
                    Journal journal = journals.get(effect.run());
                    if (journal != null) {
                        reached(journal, effect.mark(), effect.moment(), process);
                    }
                    yield new EventMessage.Response(null, null);
                }
            };
        } catch (RuntimeException e) {
            return new EventMessage.Response(null, e.toString());
        }
    }

    private @Nullable Object recordEntry(EventMessage.Entry entry, String process) {
        Journal journal = journals.get(entry.run());
        if (journal == null) {
            throw new IllegalArgumentException("no run " + entry.run());
        }
        return entry.note()
                .enter(new ObservedRunRecorder(
                        journal, process, killPoint -> reached(journal, "", killPoint, process)));
    }

    /** Triggers the run's kill if it is due. The mark is empty unless the moment concerns one write. */
    private void reached(Journal journal, String mark, KillPoint killPoint, String process) {
        KillTrigger abortCause = triggers.get(journal.run());
        if (abortCause == null) {
            return;
        }
        KillPlan killPlan = abortCause.kill().plan();
        if (killPlan.victim() == KillPlan.Victim.DATABASE && !writesMariaDb(journal, mark)) {
            return;
        }
        abortCause.reached(killPoint, process).ifPresent(victim -> {
            Runnable trigger = () -> abortCause.kill().trigger(journal.run(), () -> kill.test(victim));
            if (killPlan.lag().isZero()) {
                trigger.run();
            } else {
                Thread.ofVirtual().start(() -> {
                    LockSupport.parkNanos(killPlan.lag().toNanos());
                    trigger.run();
                });
            }
        });
    }

    private static boolean writesMariaDb(Journal journal, String mark) {
        return journal.history().writes().stream()
                .filter(write -> mark.isEmpty() || write.mark().equals(mark))
                .anyMatch(write -> MixedServers.isMariaDb(write.place()));
    }

    @Override
    public void close() {
        try {
            socket.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
