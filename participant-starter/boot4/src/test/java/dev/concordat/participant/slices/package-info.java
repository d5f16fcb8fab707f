/** Tests as an application writes them with Boot's test slices, without any coordinator configuration. */
@NullMarked
package dev.concordat.participant.slices;

import org.jspecify.annotations.NullMarked;
