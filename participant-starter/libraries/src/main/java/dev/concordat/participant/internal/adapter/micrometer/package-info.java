/** Publishes the starter's meters with Micrometer. */
@NullMarked
package dev.concordat.participant.internal.adapter.micrometer;

import org.jspecify.annotations.NullMarked;
