/**
 * The starter's public API: annotations, template, context and exceptions. Start with {@link
 * dev.concordat.participant.GlobalTransactional}.
 *
 * <p>{@link dev.concordat.participant.BranchResource} and the types in its signatures are public for the starter's own
 * packages. They are not an extension point.
 */
@NullMarked
package dev.concordat.participant;

import org.jspecify.annotations.NullMarked;
