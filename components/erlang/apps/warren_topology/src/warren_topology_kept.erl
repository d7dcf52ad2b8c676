%% The queues and vhosts that the last run kept, in the global parameter `warren_kept`. `warren status` names
%% them, and `warren up` runs the job again when one can go.
-module(warren_topology_kept).

-export([read/1, write/3, encode_reason/1]).

-export_type([kept/0, reason/0]).

%% in_use: it has messages, consumers or queues, or nobody knows. dead_letters: another kept queue needs it.
-type reason() :: in_use | dead_letters.
%% By their paths in the management API.
-type kept() :: #{binary() => #{binary() => term()}}.

-define(PATH, "/api/global-parameters/warren_kept").

-spec encode_reason(reason()) -> #{binary() => binary()}.
encode_reason(Reason) -> #{<<"reason">> => atom_to_binary(Reason)}.

-spec read(warren_topology_http:client()) -> kept().
read(Client) ->
    case warren_topology_http:read(Client, ?PATH, none) of
        #{<<"value">> := #{} = Kept} -> Kept;
        _ -> #{}
    end.

%% Before: from read/1. A cluster that keeps nothing has no such parameter.
-spec write(warren_topology_http:client(), kept(), kept()) -> ok.
write(_, Before, Before) -> ok;
write(Client, _, Kept) when map_size(Kept) =:= 0 ->
    _ = warren_topology_http:remove(Client, ?PATH),
    ok;
write(Client, _, Kept) ->
    warren_topology_http:write(Client, ?PATH, #{name => <<"warren_kept">>, value => Kept}).
