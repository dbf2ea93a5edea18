package io.millrace.client.group;

import io.millrace.client.Call;
import io.millrace.client.ClientException;
import io.millrace.client.CoordinatorRequests;
import io.millrace.client.RequestSender;
import io.millrace.client.Subject;
import io.millrace.client.group.GroupDescription.Member;
import io.millrace.client.plan.BatchStep;
import io.millrace.client.plan.Permission;
import io.millrace.model.access.Operation;
import java.io.IOException;
import java.util.List;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupRequestData.MemberIdentity;
import org.apache.kafka.common.protocol.Errors;

/// Removes members from a group, unless they have left already.
public record RemoveMembers(String group, List<Member> members) implements BatchStep {

    @Override
    public List<String> descriptions() {
        return members.stream()
                .map(member -> "remove member %s from group %s".formatted(member.memberId(), group))
                .toList();
    }

    @Override
    public List<Permission> permissions() {
        return List.of(Permission.onGroup(Operation.READ, group));
    }

    @Override
    public void run(RequestSender kafka) throws IOException, InterruptedException {
        var request = new LeaveGroupRequestData().setGroupId(group);
        for (var member : members)
            request.members()
                    .add(new MemberIdentity()
                            .setMemberId(member.memberId())
                            .setGroupInstanceId(member.instanceId())
                            .setReason("removed with millrace group remove-members"));
        var response =
                new CoordinatorRequests(group).send(kafka, Call.of(request), each -> Errors.forCode(each.errorCode()));
        ClientException.check(response.errorCode(), null, Subject.group(group));
        for (var member : response.members())
            if (member.errorCode() != Errors.UNKNOWN_MEMBER_ID.code())
                ClientException.check(member.errorCode(), null, "member " + member.memberId());
    }
}
