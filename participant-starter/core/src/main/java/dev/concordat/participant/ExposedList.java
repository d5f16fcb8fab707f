package dev.concordat.participant;

import dev.concordat.participant.internal.context.ConstructorUse;
import java.io.Serializable;
import java.util.AbstractList;
import java.util.List;

/** An accessor's value: an ordinary list, by which a {@link ConstructorCall} finds the options that it came from. */
final class ExposedList<E> extends AbstractList<E> implements ConstructorUse.Source, Serializable {

    private static final long serialVersionUID = 1;

    final transient GlobalTransactionOptions owner;
    private final transient List<E> elements;

    ExposedList(GlobalTransactionOptions owner, List<E> elements) {
        this.owner = owner;
        this.elements = elements;
    }

    @Override
    public ConstructorUse constructorUse() {
        return owner.constructorUse();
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
