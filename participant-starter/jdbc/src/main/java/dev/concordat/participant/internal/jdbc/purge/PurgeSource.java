package dev.concordat.participant.internal.jdbc.purge;

import java.util.List;

/** A bean that runs purges. */
public interface PurgeSource {

    /** Returns the purges that currently run. Thread-safe. */
    List<Purge<?>> purges();
}
