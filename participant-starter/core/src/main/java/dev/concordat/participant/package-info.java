/**
 * The starter's public API: annotations, template, context and exceptions. Start with {@link
 * dev.concordat.participant.GlobalTransactional}.
 *
 * <p>Other kinds of resources participate through the packages {@code spi} and {@code tcc}.
 */
@NullMarked
package dev.concordat.participant;

import org.jspecify.annotations.NullMarked;
