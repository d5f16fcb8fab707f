package dev.concordat.participant;

import dev.concordat.participant.internal.context.PartialCopy;
import java.io.Serializable;
import java.util.AbstractList;
import java.util.List;

/** An accessor's value: an ordinary list, by which a {@link ConstructorCall} finds the options that it came from. */
final class ExposedList<E> extends AbstractList<E> implements PartialCopy, Serializable {

    private static final long serialVersionUID = 1;

    final transient GlobalTransactionOptions owner;
    private final transient List<E> elements;

    ExposedList(GlobalTransactionOptions owner, List<E> elements) {
        this.owner = owner;
        this.elements = elements;
    }

    @Override
    public List<String> droppedOptions() {
        return owner.dropped().names();
    }

    @Override
    public boolean mayBeAnotherOperation() {
        return !owner.dropped().byCopy();
    }

    @Override
    public E get(int index) {
        return elements.get(index);
    }

    @Override
    public int size() {
        return elements.size();
    }

    private Object writeReplace() {
        return List.copyOf(elements);
    }
}
