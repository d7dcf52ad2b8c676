%% Chooses the region that the global name points to. Pure.
-module(warren_dns_choice).

-export([choose_region/2]).

-export_type([answer/0, region/0]).

-type region() :: binary().
%% A region is primary at an epoch, or it is not; silence counts as `no`.
-type answer() :: {primary, non_neg_integer()} | no.

%% Chooses the primary; of several, the one with the highest epoch, and then the current one. While no region
%% is primary the name stays: a region that does not answer is no reason to send clients to one that would
%% refuse them.
-spec choose_region(region(), #{region() => answer()}) -> region().
choose_region(Current, Answers) ->
    case lists:sort([{-Epoch, Region =/= Current, Region} || Region := {primary, Epoch} <- Answers]) of
        [] -> Current;
        [{_, _, First} | _] -> First
    end.
