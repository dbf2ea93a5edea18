package io.millrace.client.security;

import io.millrace.client.plan.Plan;
import io.millrace.model.access.Acl;
import io.millrace.model.access.ResourcePattern;
import io.millrace.model.access.ResourceType;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// ACLs as a person has typed them. A permission with a typing error is noticed at once, but such a denial
/// silently denies nothing. So a denial also holds for what it evidently means. A permission is never widened.
public record TypedAcls(List<Acl> typed) {

    /// A field with more names is taken as it is, because the names of the fields multiply.
    private static final int MAX_NAMES = 30;

    private static final Pattern WORD = Pattern.compile("[^\\h\\v\\p{Cf},;|'\"\\p{Pi}\\p{Pf}]+");

    /// The names of users and groups may contain spaces.
    private static final Pattern PHRASE = Pattern.compile("[^\\h\\v\\p{Cf},;]([^,;]*[^\\h\\v\\p{Cf},;])?");

    /// Creates the ACLs of [#all].
    public Plan plan(boolean mayLockOut) {
        return new Plan(List.of(new Acls.Create(all(), mayLockOut)), warnings());
    }

    /// The typed ACLs, since an odd name may be meant too, and the denials that they mean.
    public List<Acl> all() {
        return Stream.concat(typed.stream(), meant()).distinct().toList();
    }

    /// What was added, and what can never match, as parts of sentences.
    public List<String> warnings() {
        var added = meant().filter(acl -> !typed.contains(acl)).map(acl -> "a denial is read as: " + acl);
        return Stream.concat(added, problems().stream()).distinct().toList();
    }

    /// Why ACLs can never match, even as they are meant.
    public List<String> problems() {
        return meant().flatMap(
                        acl -> whyNever(acl).map(reason -> "'%s' never matches: %s".formatted(acl, reason)).stream())
                .toList();
    }

    private static Optional<String> whyNever(Acl acl) {
        var resources = acl.resources();
        if (resources.type() == ResourceType.TOPIC
                && !resources.isForAll()
                && !resources.name().matches("[a-zA-Z0-9._-]+"))
            return Optional.of("a topic's name has only letters, digits, '.', '_' and '-', and a * must be at the end");
        if (!acl.host().equals(Acl.ANY_HOST) && !Acls.address(acl.host()).equals(Optional.of(acl.host())))
            return Optional.of("a host is one IP address, written in full");
        return Optional.empty();
    }

    private Stream<Acl> meant() {
        return typed.stream().flatMap(acl -> acl.isAllowing() ? Stream.of(acl) : meant(acl).stream());
    }

    private static List<Acl> meant(Acl denial) {
        var acls = new ArrayList<Acl>();
        for (var resources : resources(denial.resources()))
            for (var principal : principals(denial.principal()))
                for (var host : split(denial.host(), WORD))
                    acls.add(new Acl(
                            resources,
                            principal,
                            Acls.address(host).orElse(host),
                            denial.operation(),
                            denial.permission()));
        return acls;
    }

    /// A `*` that is left in the name of a topic means a prefix, since no topic has that character.
    private static List<ResourcePattern> resources(ResourcePattern typed) {
        var type = typed.type();
        if (type == ResourceType.CLUSTER || type == ResourceType.USER) return List.of(typed);
        var text = typed.name() + (typed.isPrefix() && !typed.name().endsWith("*") ? "*" : "");
        var names =
                type == ResourceType.TOPIC ? split(text.replaceAll("^\\h*\\[(.+)]$", "$1"), WORD) : split(text, PHRASE);
        if (type != ResourceType.TOPIC && names.equals(List.of(text))) return List.of(typed);
        // in `salaries *`, the star may be meant as a prefix, so it does not stand for everything
        return names.stream()
                .filter(name -> names.size() == 1 || !name.equals("*"))
                .map(name -> name.length() > 1 && name.endsWith("*")
                        ? ResourcePattern.startingWith(type, name.substring(0, name.length() - 1))
                        : ResourcePattern.of(type, name))
                .toList();
    }

    /// The commas in the name of a certificate separate no users.
    private static List<String> principals(String typed) {
        int colon = typed.indexOf(':');
        if (colon <= 0) return List.of(typed);
        var type = Stream.of("User", "Group")
                .filter(typed.substring(0, colon).strip()::equalsIgnoreCase)
                .findFirst()
                .orElse(typed.substring(0, colon));
        var text = typed.substring(colon + 1);
        var names = text.contains("=") ? List.of(text.strip()) : split(text, PHRASE);
        return names.stream()
                .map(name -> name.matches("(User|Group):.+") ? name : type + ":" + name)
                .toList();
    }

    private static List<String> split(String text, Pattern name) {
        var names = name.matcher(text)
                .results()
                .map(MatchResult::group)
                .limit(MAX_NAMES + 1)
                .toList();
        return names.isEmpty() || names.size() > MAX_NAMES ? List.of(text) : names;
    }
}
