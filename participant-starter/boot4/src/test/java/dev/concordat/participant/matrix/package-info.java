/** Tests of transactional methods combined with other annotations, and on other threads. */
@NullMarked
package dev.concordat.participant.matrix;

import org.jspecify.annotations.NullMarked;
