package dev.concordat.verification.conversations.clinic;

import java.util.List;
import java.util.NoSuchElementException;

/** Operations on pet owners. The database rejects an empty name. */
interface Owners {

    long create(String name);

    /**
     * Adds a pet.
     *
     * @throws NoSuchElementException if there is no such owner
     */
    void addPet(long owner, String pet);

    /**
     * Returns the owner's name, followed by the pets' names.
     *
     * @throws NoSuchElementException if there is no such owner
     */
    List<String> read(long owner);

    void rename(long owner, String name);
}
