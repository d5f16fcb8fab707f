package dev.concordat.participant.internal.context;

import java.util.List;

/** Implemented by the lists of options that were constructed from parts of other options. */
public interface PartialCopy {

    /** Returns the names of the options that the original had, and that the copy lacks. */
    List<String> droppedOptions();

    /** Returns whether the loss may be intended, because the name or the propagation differs. */
    boolean mayBeAnotherOperation();
}
