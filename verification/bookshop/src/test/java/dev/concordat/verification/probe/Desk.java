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
final class Desk implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(Desk.class);

    private final ServerSocket socket;
    private final Predicate<String> kill;
    private final Map<String, Journal> journals = new ConcurrentHashMap<>();
    private final Map<String, Doom> dooms = new ConcurrentHashMap<>();

    private final Map<String, Integer> speaking = new ConcurrentHashMap<>();

    /**
     * Starts the server.
     *
     * @param kill immediately kills the named process or the leader ({@link Doom#LEADER}), and returns whether there
     *     was one to kill
     */
    Desk(Predicate<String> kill) {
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
     * @param doom the kill planned for the run, or null for none
     */
    void begin(Journal journal, @Nullable Doom doom) {
        journals.put(journal.run(), journal);
        if (doom != null) {
            dooms.put(journal.run(), doom);
        }
    }

    /** Stops recording a run and rejects its later events. */
    void end(Journal journal) {
        journals.remove(journal.run());
        dooms.remove(journal.run());
    }

    /** Whether all messages of the process have been read. Meaningful only after the process has exited. */
    boolean hasHeardAllOf(String process) {
        return speaking.getOrDefault(process, 0) == 0;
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
            speaking.merge(process, 1, Integer::sum);
            while (true) {
                Word.Answer answer = answer((Word) in.readObject(), process);
                out.writeObject(answer);
                out.reset();
                out.flush();
            }
        } catch (EOFException | SocketException killed) {
            // The normal end of a connection: the process was killed.
        } catch (IOException | ClassNotFoundException e) {
            LOG.error("a word of {} was lost", process, e);
        } finally {
            speaking.computeIfPresent(process, (name, count) -> count - 1);
        }
    }

    private Word.Answer answer(Word word, String process) {
        try {
            return switch (word) {
                case Word.Entry entry -> new Word.Answer(entered(entry, process), null);
                case Word.Callback callback -> {
                    journals.values().forEach(journal -> {
                        if (journal.transactions().stream().anyMatch(callback.text()::contains)) {
                            reached(journal, "", callback.moment(), process);
                        }
                    });
                    yield new Word.Answer(null, null);
                }
                case Word.Effect effect -> {
                    Journal journal = journals.get(effect.run());
                    if (journal != null) {
                        reached(journal, effect.mark(), effect.moment(), process);
                    }
                    yield new Word.Answer(null, null);
                }
            };
        } catch (RuntimeException e) {
            return new Word.Answer(null, e.toString());
        }
    }

    private @Nullable Object entered(Word.Entry entry, String process) {
        Journal journal = journals.get(entry.run());
        if (journal == null) {
            throw new IllegalArgumentException("no run " + entry.run());
        }
        return entry.note().enter(new WatchedNotes(journal, process, moment -> reached(journal, "", moment, process)));
    }

    /** Triggers the run's kill if it is due. The mark is empty unless the moment concerns one write. */
    private void reached(Journal journal, String mark, Moment moment, String process) {
        Doom doom = dooms.get(journal.run());
        if (doom == null) {
            return;
        }
        Death death = doom.kill().death();
        if (death.victim() == Death.Victim.DATABASE && !writesMariaDb(journal, mark)) {
            return;
        }
        doom.reached(moment, process).ifPresent(victim -> {
            Runnable trigger = () -> doom.kill().trigger(journal.run(), () -> kill.test(victim));
            if (death.lag().isZero()) {
                trigger.run();
            } else {
                Thread.ofVirtual().start(() -> {
                    LockSupport.parkNanos(death.lag().toNanos());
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
